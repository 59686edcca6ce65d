import ts from 'typescript'

/** The settings of `nest new`. */
const decorators: ts.CompilerOptions = { experimentalDecorators: true, emitDecoratorMetadata: true }

/** Transpiles a program to JavaScript: Node.js cannot run decorators, and some tools load only CommonJS. */
export function compiled(program: string, module: ts.ModuleKind = ts.ModuleKind.ESNext): string {
  const compilerOptions = { ...decorators, target: ts.ScriptTarget.ES2025, module }
  return ts.transpileModule(program, { compilerOptions }).outputText
}
