import { expect, it } from 'vitest'
import { checkSitePages } from '../../tools/check/src/api/check-site-pages.ts'
import { siteUrlOf } from '../../tools/check/src/api/site-pages.ts'
import { markdownLinks } from '../../tools/check/src/rules/markdown-links.ts'
import { fixtureTree } from '../../tools/check/test/fixture-tree.ts'

const tea = 'docs/api/tea.md'

function problemsOf(link: string, page = '# Pot\n'): string[] {
  const tree = fixtureTree({ 'README.md': `[API](${link})\n` })
  const problems = [...markdownLinks.check(tree), ...checkSitePages(tree, new Map([[tea, page]]))]
  return problems.map(({ message }) => message)
}

it('accepts a link to an API page that has not been written yet', () => {
  expect(problemsOf(`${siteUrlOf(tea)}#pot`)).toEqual([])
})

it('reports a link to a missing API page or heading', () => {
  const coffee = siteUrlOf('docs/api/coffee.md')
  expect(problemsOf(coffee)).toEqual([`${coffee} does not exist`])
  expect(problemsOf(`${siteUrlOf(tea)}#cup`)).toEqual([`${tea} has no heading #cup`])
})

it('reports a relative link, which would be broken on GitHub', () => {
  expect(problemsOf(tea)).toEqual([`${tea} is not committed; link to ${siteUrlOf(tea)}`])
})

it('checks the links in a generated page', () => {
  expect(problemsOf(siteUrlOf(tea), '[Guide](../tea.md)\n')).toEqual(['../tea.md does not exist'])
})
