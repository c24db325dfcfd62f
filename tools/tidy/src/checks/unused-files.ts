import type { Check, Finding } from '../finding.ts'
import { importsOf, isTest } from '../tree.ts'

/** Checks that every source file is imported and that every test file has a matching source file. */
export const unusedFiles: Check = {
  name: 'every source is imported, every test has its subject',
  level: 'fails',
  run(tree) {
    const reached = new Set<string>()
    for (const file of tree.sources.values()) {
      for (const { specifier } of importsOf(file)) {
        const target = tree.resolve(file.path, specifier)
        if (target !== undefined && !(isTest(file.path) && target === file.path)) reached.add(target)
      }
    }
    for (const member of tree.members) {
      for (const entry of Object.values(member.manifest.exports ?? {})) {
        if (typeof entry !== 'string') reached.add(`${member.path}/${entry.source.slice(2)}`)
      }
    }
    const findings: Finding[] = []
    for (const file of tree.handwritten()) {
      if (isTest(file.path)) {
        // A source file may have several test files: `index.avro.test.ts` tests `index.ts`.
        const subject = file.path.replace(/(\.[\w-]+)?\.test(-d)?\.ts$/, '.ts')
        if (file.path.startsWith('packages/') && !tree.sources.has(subject)) {
          findings.push({ file: file.path, message: `there is no ${subject}` })
        }
      } else if (!reached.has(file.path) && !isEntry(file.path, tree.memberOf(file.path)?.path)) {
        findings.push({ file: file.path, message: 'nothing imports it' })
      }
    }
    return findings
  },
}

/** Whether the file is an entry point, which needs no importer. */
function isEntry(path: string, member: string | undefined): boolean {
  if (member === undefined) return true
  const inside = path.slice(member.length + 1)
  if (['packages/console-page/src/main.ts', 'tools/workspace/src/tiers/main.ts'].includes(path)) return true
  // A Connect worker loads these through plugin.path.
  if (member.startsWith('examples/') && inside.startsWith('src/plugins/')) return true
  if (path.startsWith('apps/')) return /^src\/[\w-]*main\.ts$|^src\/tasks\.ts$/.test(inside)
  if (path.startsWith('tools/') || path.startsWith('examples/')) return /^src\/[\w-]+\.ts$/.test(inside)
  return false
}
