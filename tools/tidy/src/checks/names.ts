import { basename, dirname } from 'node:path'
import type { Check, Finding } from '../finding.ts'

const homeless = /^(utils?|helpers?|common|misc|shared|manager2)$/
const markers = [
  { pattern: /\b(TODO|FIXME|XXX)\b/, message: 'finish the work, or document the limitation' },
  { pattern: /^\s*debugger\b/, message: 'leftover debugger statement' },
  { pattern: /\.only\(/, message: 'a test that keeps the others from running' },
]

/** Checks for generic file names and for leftovers of unfinished work. */
export const names: Check = {
  name: 'names and leftovers',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    for (const file of tree.handwritten()) {
      const name = basename(file.path).replace(/(\.test(-d)?)?\.m?tsx?$/, '')
      if (!/^[a-z0-9]+([.-][a-z0-9]+)*$/.test(name))
        findings.push({ file: file.path, message: 'file names are kebab-case' })
      const tier = /\.(slow|release)$/.exec(name)?.[1]
      if (tier !== undefined)
        findings.push({
          file: file.path,
          message: `a name selects no tier: rename it, and add "// @module-tag ${tier}"`,
        })
      for (const part of [name, ...dirname(file.path).split('/')]) {
        if (homeless.test(part))
          findings.push({ file: file.path, message: `'${part}' is too vague: name it after its contents` })
      }
      if (file.path.startsWith('tools/tidy/')) continue
      file.lines.forEach((line, index) => {
        for (const { pattern, message } of markers) {
          if (pattern.test(line)) findings.push({ file: file.path, line: index + 1, message })
        }
      })
    }
    return findings
  },
}
