// The type check is the test. If one file of the root tsconfig.json imports a library that loads the
// DOM types, all packages can use them. Give that file's folder its own tsconfig.json.

// @ts-expect-error Node.js has no DOM.
export type Page = typeof document
