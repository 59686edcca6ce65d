// CommonJS, because only `require` loads a module synchronously, is understood by every bundler, and can be
// repeated after a failure such as EMFILE. The build copies this file unchanged.
module.exports = function loadZod() {
  return require('zod').z
}
