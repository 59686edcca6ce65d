/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { FullMesh } from './full-mesh.ts'
