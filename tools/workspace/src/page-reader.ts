import { setTimeout as delay } from 'node:timers/promises'
import { type CodeBlock, runMarkOf, STARTS_BROKER, splitFirstCommand } from '@ottla/rig/code-blocks'
import type { ReaderProject, ShellCommand } from './reader-project.ts'

/** The TypeScript blocks of these pages continue the client's first example, so their test adds a common setup. */
export const CLIENT_PAGES = [
  'docs/client/README.md',
  'docs/client/consuming.md',
  'docs/client/transactions.md',
  'packages/client/README.md',
  'README.md',
]

/** This limit only catches hangs. It is shorter than the test's, so that the error can show the command's output. */
const BLOCK_TIMEOUT_MS = 240_000
/** The exit codes of a command that Ctrl-C has stopped cleanly. */
const STOPPED = [0, 130]
const TSC = 'tsc --ignoreConfig --module NodeNext --target ES2025 --types node --strict --skipLibCheck'

/** Follows a page as a reader does: writes its files and runs its commands in order, and compares their output. */
export class PageReader {
  readonly #project: ReaderProject
  readonly #servers: { block: CodeBlock; command: ShellCommand }[] = []
  /** The page's SET statements so far. They last for a reader's whole session in the SQL shell. */
  #sqlSession = ''
  /** The most recent command, whose output explains a failure. */
  #latest: ShellCommand | undefined

  constructor(project: ReaderProject) {
    this.#project = project
  }

  async follow(blocks: readonly CodeBlock[]): Promise<void> {
    const examples = blocks.filter(runMarkOf).flatMap(({ code }) => code.match(/\bexamples\/[\w-]+/g) ?? [])
    for (const example of new Set(examples)) this.#project.copy(example)
    for (const block of blocks) await this.#explainFailure(block, (signal) => this.#followBlock(block, signal))
    for (const { block, command } of this.#servers.reverse()) {
      this.#latest = command
      await this.#explainFailure(block, () => stop(command))
    }
  }

  async #followBlock(block: CodeBlock, signal: AbortSignal): Promise<void> {
    const file = block.marks.get('file')
    if (file !== undefined) this.#project.write(file, block.code)
    const mark = runMarkOf(block)
    if (mark === undefined) return

    const topics = block.marks.get('broker')
    if (topics !== undefined) {
      await this.#startBroker(block, 'ottla broker start --with schema-registry')
      for (const topic of topics.split(',').filter(Boolean)) await this.#run(`ottla topics create ${topic}`)
    }
    let script = await this.#prepareScript(block)
    const [first, rest] = splitFirstCommand(script)
    if (STARTS_BROKER.test(first)) {
      const broker = await this.#startBroker(block, first)
      if (rest.trim() === '') return broker.waitForOutput((output) => this.#findMissing(block, output) === undefined)
      script = rest
    }

    if (mark === 'run') {
      const missing = this.#findMissing(block, await this.#run(script))
      if (missing !== undefined) throw new Error(`it did not print: ${missing}`)
    } else if (mark === 'poll') {
      for (let backoffMs = 500; ; backoffMs = Math.min(backoffMs * 2, 8000)) {
        await delay(backoffMs, undefined, { signal })
        const command = this.#start(script)
        if ((await command.ended) === 0 && this.#findMissing(block, command.output) === undefined) return
      }
    } else {
      const command = this.#start(script)
      await command.waitForOutput((output) => this.#findMissing(block, output) === undefined)
      if (mark === 'serve') this.#servers.push({ block, command })
      else await stop(command)
    }
  }

  /** Returns the shell script that runs a block. TypeScript is compiled first, so a type error fails the block. */
  async #prepareScript({ language, code, line }: CodeBlock): Promise<string> {
    if (language === 'sql') {
      this.#project.write(`line-${line}.sql`, this.#sqlSession + code)
      this.#sqlSession += code.match(/^SET .*\n/gm)?.join('') ?? ''
      return `ottla sql -f line-${line}.sql`
    }
    if (language === 'ts') {
      this.#project.write(`src/line-${line}.ts`, code)
      await this.#run(`${TSC} --rewriteRelativeImportExtensions --rootDir src --outDir dist src/line-${line}.ts`)
      return `node dist/line-${line}.js`
    }
    // The project's programs are on the PATH, and are built, so they need no npx, alias, path or set-up.
    return code
      .replace(/^npx |^(alias ottla=|npm run setup\b).*\n/gm, '')
      .replaceAll('node apps/cli/bin/ottla.js', 'ottla')
  }

  async #startBroker(block: CodeBlock, typed: string): Promise<ShellCommand> {
    // In the repository, `npm start` builds the CLI and then runs this command.
    const start = typed.replace(/^npm start( --(?= ))?/, 'ottla broker start').replace(/\s+#.*/, '')
    const command = this.#start(`${start} ${this.#project.brokerFlags(start)}`)
    this.#servers.push({ block, command })
    await command.waitForOutput((output) => output.includes('ready in'))
    return command
  }

  #start(script: string): ShellCommand {
    this.#latest = this.#project.start(script)
    return this.#latest
  }

  async #run(script: string): Promise<string> {
    const command = this.#start(script)
    const code = await command.ended
    if (code !== 0) throw new Error(`it exited with code ${code}`)
    return command.output
  }

  #findMissing(block: CodeBlock, output: string): string | undefined {
    return block.output.find((line) => !hasLine(output, this.#project.relocate(line)))
  }

  async #explainFailure({ page, line }: CodeBlock, step: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const finished = new AbortController()
    const timeout = delay(BLOCK_TIMEOUT_MS, undefined, { signal: finished.signal }).then(() => {
      throw new Error(`it did not finish, or print its output, within ${BLOCK_TIMEOUT_MS} ms`)
    })
    try {
      await Promise.race([step(finished.signal), timeout])
    } catch (cause) {
      const output = this.#latest?.output.slice(-3000)
      throw new Error(`${page}:${line}: ${(cause as Error).message}. Its output:\n${output}`, { cause })
    } finally {
      finished.abort()
    }
  }
}

async function stop(command: ShellCommand): Promise<void> {
  command.interrupt()
  const code = await command.ended
  if (code === null || !STOPPED.includes(code)) throw new Error(`it exited with code ${code} after Ctrl-C`)
}

/** Whether a line of the output contains the expected words. Spacing is ignored, and `...` stands for anything. */
function hasLine(output: string, expected: string): boolean {
  const words = expected.trim()
  const literal = words.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  const pattern = literal.replaceAll('\\.\\.\\.', '.*').replace(/\s+/g, '[ \\t]+')
  // Word boundaries keep `3` from matching `35`.
  return new RegExp(`${/^\w/.test(words) ? '\\b' : ''}${pattern}${/\w$/.test(words) ? '\\b' : ''}`).test(output)
}
