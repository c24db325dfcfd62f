import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readExportedNames } from '../exported-names.ts'
import type { Check, Finding } from '../finding.ts'
import { type Tree, withoutComments } from '../tree.ts'

const LIST = 'tools/tidy/exports.txt'
/** The list states its number of `internal` lines, so that no further one can be added by accident. */
const FROZEN_COUNT = /^# Frozen internal names: (\d+)/m
/** An entry point such as `@ottla/client/internal` promises nothing, so its names are not listed. */
const INTERNAL_ENTRY_POINT = /@ottla\/[\w-]+\/internal(?![\w-])/
const IMPORT = /\b(?:import (?:type )?|const )\{([^{}]*)\} (?:from |= require\(|= await import\()['"]([^'"]+)/g

/** Checks that the list has exactly the exports that the libraries promise, and that the docs import only public ones. */
export const exportList: Check = {
  name: 'exports are listed as public or internal',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    const exported = findExports(tree)
    const marks = new Map<string, string>()
    const list = tree.read(LIST) ?? ''
    for (const [index, text] of list.split(/\r?\n/).entries()) {
      if (text === '' || text.startsWith('#')) continue
      const report = (message: string) => findings.push({ file: LIST, line: index + 1, message })
      const [, key, mark] = /^(\S+ \S+) (public|internal)$/.exec(text) ?? []
      if (key === undefined || mark === undefined) {
        report('expected "ENTRY_POINT NAME public" or "ENTRY_POINT NAME internal"')
      } else if (marks.has(key)) {
        report(`${key} is listed twice; keep one line`)
      } else if (!exported.has(key)) {
        report(
          `${key} is no longer exported. Released names must keep working: export it again, as an alias if it has moved. Delete this line only if no release has the name.`,
        )
      } else marks.set(key, mark)
    }
    for (const [key, file] of exported) {
      if (marks.has(key)) continue
      const message = `new export: if it is meant for users, add the line "${key} public" to ${LIST}. Otherwise export it from the package's src/internal.ts instead; see "Exports" in CONTRIBUTING.md`
      findings.push({ file, message })
    }
    const count = list.match(/^\S+ \S+ internal$/gm)?.length ?? 0
    const frozenCount = Number(FROZEN_COUNT.exec(list)?.[1] ?? 0)
    if (count !== frozenCount) {
      const advice =
        count > frozenCount
          ? "Export a new internal name from its package's src/internal.ts, without a line here."
          : 'If a name has become public, lower that number.'
      findings.push({ file: LIST, message: `has ${count} internal names, but states ${frozenCount}. ${advice}` })
    }
    for (const { key, file, line } of findDocumentedImports(tree)) {
      if (marks.get(key) !== 'internal' && !INTERNAL_ENTRY_POINT.test(key)) continue
      findings.push({ file, line, message: `${key} is internal: use a public name, or mark it public in ${LIST}` })
    }
    return findings
  },
}

/** Maps each `ENTRY_POINT NAME` to the entry point's file. Apps are published without their exports. */
function findExports(tree: Tree): Map<string, string> {
  const exported = new Map<string, string>()
  for (const { name, path, manifest } of tree.members) {
    if (manifest.private || !path.startsWith('packages/')) continue
    for (const subpath of Object.keys(manifest.exports ?? {})) {
      const entryPoint = name + subpath.slice(1)
      const file = tree.resolve(path, entryPoint)
      if (file === undefined || INTERNAL_ENTRY_POINT.test(entryPoint)) continue
      for (const each of readExportedNames(tree, file)) exported.set(`${entryPoint} ${each}`, file)
    }
  }
  return exported
}

function* findDocumentedImports(tree: Tree): Generator<{ key: string; file: string; line: number }> {
  for (const file of new Set([...tree.pages(), ...listExampleFiles(tree, 'examples')])) {
    const text = tree.read(file) ?? ''
    for (const { 1: list = '', 2: entryPoint, index } of text.matchAll(IMPORT)) {
      const line = text.slice(0, index).split('\n').length
      for (const [, name] of withoutComments(list).matchAll(/(?:^|,)\s*(?:type )?([\w$]+)/g))
        yield { key: `${entryPoint} ${name}`, file, line }
    }
  }
}

function listExampleFiles(tree: Tree, folder: string): string[] {
  if (!tree.has(folder)) return []
  return readdirSync(join(tree.root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (!entry.isDirectory()) return /\.([cm]?[jt]s|md)$/.test(path) ? [path] : []
    return ['node_modules', 'dist'].includes(entry.name) ? [] : listExampleFiles(tree, path)
  })
}
