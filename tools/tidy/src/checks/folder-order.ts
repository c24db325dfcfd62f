import type { Check, Finding } from '../finding.ts'
import { importsOf, isTest, type Tree } from '../tree.ts'
import { filesInMap } from './file-map.ts'

/** The phrase with which a README declares that its file map is also the import order. */
const MARK = 'imports only from rows below'

/**
 * Checks that each row of an ordered file map imports only from rows below it. Tests and test-only files are exempt.
 */
export const folderOrder: Check = {
  name: 'folders import in the order of their file map',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    for (const { path: member } of tree.members) {
      const readme = tree.read(`${member}/README.md`)
      if (readme === undefined || !readme.includes(MARK)) continue
      const rows = [...filesInMap(readme)]
      const rowOf = (path: string) =>
        rows.findIndex(
          (row) => `${member}/src/${row}` === path || (row.endsWith('/') && path.startsWith(`${member}/src/${row}`)),
        )
      const product = productOf(member, tree)
      for (const path of product) {
        const file = tree.sources.get(path)!
        for (const { specifier, line } of importsOf(file)) {
          const target = specifier.startsWith('.') ? tree.resolve(path, specifier) : undefined
          if (target === undefined || !product.has(target) || rowOf(target) >= rowOf(path)) continue
          findings.push({
            file: path,
            line,
            message: `imports ${specifier}, which is listed above it in ${member}/README.md`,
          })
        }
      }
    }
    return findings
  },
}

/** Returns a package's source files, excluding tests and files other than entry points that only tests import. */
function productOf(member: string, tree: Tree): Set<string> {
  const sources = [...tree.sources.values()].filter(({ path }) => path.startsWith(`${member}/src/`))
  const importers = new Map<string, string[]>()
  for (const file of sources) {
    for (const { specifier } of importsOf(file)) {
      const target = tree.resolve(file.path, specifier)
      if (target !== undefined) importers.set(target, [...(importers.get(target) ?? []), file.path])
    }
  }
  const product = new Set(sources.map(({ path }) => path).filter((path) => !isTest(path)))
  let before: number
  do {
    before = product.size
    for (const path of product) {
      const known = importers.get(path) ?? []
      const isEntry = path.endsWith('/index.ts') && !path.includes('/testing/')
      if (!isEntry && known.length > 0 && !known.some((importer) => product.has(importer))) product.delete(path)
    }
  } while (product.size < before)
  return product
}
