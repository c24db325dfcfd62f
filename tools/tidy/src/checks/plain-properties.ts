import type { Check, Finding } from '../finding.ts'
import { withoutComments } from '../tree.ts'

/**
 * Rejects object literals spread into other literals, because the spread hides misspelled options from the compiler.
 */
export const plainProperties: Check = {
  name: 'no object literal is spread into another',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    for (const { path, text } of tree.handwritten()) {
      const code = withoutComments(text)
      for (const { index } of code.matchAll(/\.\.\.\{\s*[^\s}]/g)) {
        const line = code.slice(0, index).split('\n').length
        findings.push({ file: path, line, message: 'write the properties of `...{ }` without the spread' })
      }
    }
    return findings
  },
}
