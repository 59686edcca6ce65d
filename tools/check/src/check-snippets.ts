/** Part of `npm run check`: compiles the code blocks of the pages. */
import { join } from 'node:path'
import { report } from './rule.ts'
import { checkSnippets } from './snippets.ts'
import { SourceTree } from './source-tree.ts'

report(checkSnippets(new SourceTree(join(import.meta.dirname, '../../..'))))
