import { posix } from 'node:path'
import {
  type CodeBlock,
  RUN_MARKS,
  readCodeBlocks,
  runMarkOf,
  STARTS_BROKER,
  splitFirstCommand,
} from '@ottla/rig/code-blocks'
import type { Check } from '../finding.ts'
import type { Tree } from '../tree.ts'

const MARKS = [...RUN_MARKS, 'file', 'check', 'skip', 'broker', 'prints']
const RUNNABLE_LANGUAGES = ['sh', 'sql', 'ts']
const HOW = 'see "Code in the docs" in CONTRIBUTING.md'

/** Checks that each code block that a reader would run has a mark that makes a test run it, or a reason why none does. */
export const snippets: Check = {
  name: 'runnable code in the docs is tested',
  level: 'fails',
  run(tree) {
    return readCodeBlocks(tree.root).flatMap((block) => {
      const problem = findBadMark(block) ?? findMissingTest(block) ?? findStaleCopy(tree, block)
      return problem === undefined ? [] : [{ file: block.page, line: block.line, message: problem }]
    })
  },
}

function findBadMark(block: CodeBlock): string | undefined {
  const { marks, language, output } = block
  const unknown = [...marks.keys()].find((name) => !MARKS.includes(name))
  if (unknown !== undefined) return `has the unknown mark '${unknown}'; ${HOW}`
  if (marks.get('skip') === '') return 'needs a reason: skip="..."'
  if (marks.get('file') === '') return 'needs a path: file=...'
  if (marks.has('check') && language !== 'ts') return "has the mark 'check', but is not TypeScript"
  const mark = runMarkOf(block)
  if (mark === undefined) return undefined
  if (!RUNNABLE_LANGUAGES.includes(language)) return `has the mark '${mark}', but no test can run '${language}'`
  return mark !== 'run' && output.length === 0 ? `has the mark '${mark}', but no output to wait for` : undefined
}

function findMissingTest(block: CodeBlock): string | undefined {
  const { marks, language, code } = block
  if (runMarkOf(block) !== undefined || marks.has('skip') || marks.has('file')) return undefined
  const reason = explainWhyRunnable(block)
  if (reason !== undefined) return `${reason}, but no test runs it: mark it 'run' or skip="reason"; ${HOW}`
  if (language === 'ts' && /^import /m.test(code) && !marks.has('check')) {
    return `has imports, but is not compiled: mark it 'run', 'check' or skip="reason"; ${HOW}`
  }
  return undefined
}

function explainWhyRunnable({ page, language, code, output }: CodeBlock): string | undefined {
  if (output.length > 0 || (language === 'sh' && code.startsWith('$ '))) return 'shows its output'
  if (!RUNNABLE_LANGUAGES.includes(language)) return undefined
  // The tests of the published packages cover the ways to install them.
  if (page === 'docs/start/install.md') return undefined
  if (/^(README\.md|docs\/start\/|examples\/)/.test(page)) return 'is on a page that readers follow step by step'
  const [first, rest] = splitFirstCommand(code)
  const usesBroker = rest.split('\n').some((line) => line.trim() !== '' && !STARTS_BROKER.test(line))
  return language === 'sh' && STARTS_BROKER.test(first) && usesBroker ? 'starts a broker and uses it' : undefined
}

/** The files on the pages docs/start/NAME.md and docs/jobs/NAME.md must equal those in examples/NAME. */
function findStaleCopy(tree: Tree, { page, marks, code }: CodeBlock): string | undefined {
  const file = marks.get('file')
  if (file === undefined || !/^docs\/(start|jobs)\//.test(page)) return undefined
  const original = `examples/${posix.basename(page, '.md')}/${file}`
  return tree.read(original) === code ? undefined : `differs from ${original}`
}
