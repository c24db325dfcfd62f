import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readExportedNames } from '../exported-names.ts'
import type { Check, Finding } from '../finding.ts'
import { type Tree, withoutComments } from '../tree.ts'

const LIST = 'tools/tidy/exports.txt'
const IMPORT = /\b(?:import (?:type )?|const )\{([^{}]*)\} (?:from |= require\(|= await import\()['"]([^'"]+)/g

/** Checks that the list has exactly the exports of the published libraries, and that the docs import only public ones. */
export const exportList: Check = {
  name: 'exports are listed as public or internal',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    const exported = findExports(tree)
    const marks = new Map<string, string>()
    for (const [index, text] of (tree.read(LIST) ?? '').split(/\r?\n/).entries()) {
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
      const message = `new export: add the line "${key} internal" to ${LIST}, with "public" instead if it is meant for users`
      findings.push({ file, message })
    }
    for (const { key, file, line } of findDocumentedImports(tree)) {
      if (marks.get(key) !== 'internal') continue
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
      if (file === undefined) continue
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
