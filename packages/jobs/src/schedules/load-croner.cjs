// CommonJS, because `require` loads on first use, is synchronous, and bundlers follow it.
module.exports = () => require('croner')
