import type { Check, Finding } from '../finding.ts'
import { isTest, withoutComments } from '../tree.ts'

/** The functions whose arguments are the elements of a list. Other calls spread tuples and constants. */
const VARIADIC =
  /(?:\.(?:push|unshift|splice|toSpliced|concat|fromCharCode|fromCodePoint)|\bMath\.(?:max|min)|\bObject\.assign|\bprint)\(/g
const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/

/** Rejects a list spread into a call, because V8 throws a RangeError once the list has grown to about 120,000 elements. */
export const spreadArguments: Check = {
  name: 'no list is spread into a call',
  level: 'fails',
  run(tree) {
    const findings: Finding[] = []
    for (const { path, text } of tree.handwritten()) {
      if (!/^(packages|apps)\/[^/]+\/src\/(?!(.*\/)?testing\/)/.test(path) || isTest(path) || !text.includes('...'))
        continue
      const code = withoutComments(text)
      for (const { 0: call, index } of code.matchAll(VARIADIC)) {
        if (code.endsWith('function ', index) || !hasSpread(code.slice(index + call.length))) continue
        const message = `${call}...list) fails for a long list; use a loop, or pushAll, spliceAll, maxOf or minOf of @ottla/platform`
        findings.push({ file: path, line: code.slice(0, index).split('\n').length, message })
      }
    }
    return findings
  },
}

const TOKEN = new RegExp(`${STRING.source}|\\.{3}|[()[\\]{}]`, 'g')

/** Whether one of the arguments at the start of `code` is spread. */
function hasSpread(code: string): boolean {
  let depth = 0
  for (const [token] of code.matchAll(TOKEN)) {
    if (token === '...' && depth === 0) return true
    if ('([{'.includes(token)) depth++
    if (')]}'.includes(token) && depth-- === 0) break
  }
  return false
}
