import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { compile, freePort, ottlaFile, workspaceFolder } from '@ottla/rig'

const root = workspaceFolder()

/** The default port of each server that `--with` starts. */
const COMPANION_PORTS = { console: 8080, 'schema-registry': 8081, rest: 8082, connect: 8083, sql: 8088, tables: 8181 }
/** The ports of the broker, a second broker, a controller, the metrics and the Streams example. */
const OTHER_PORTS = [9092, 9192, 9193, 9404, 7001]

/** A shell command that was started in a `ReaderProject`. */
export interface ShellCommand {
  /** The standard output and standard error so far. */
  readonly output: string
  /** Resolves with the exit code when the command and all its children have ended. */
  readonly ended: Promise<number | null>
  /** Resolves when the output meets the condition. Rejects if the command ends first. */
  waitForOutput(condition: (output: string) => boolean): Promise<void>
  /** Sends SIGINT to the command and its children, as Ctrl-C does in a terminal. */
  interrupt(): void
}

/**
 * A temporary directory in which the commands of the manual work as they do for a reader. The workspace's packages are
 * linked into it, and `ottla` is on the PATH. Free ports replace the default ports, so several projects can run at once.
 */
export class ReaderProject implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'ottla-reader-'))
  readonly #ports: ReadonlyMap<number, number>
  /** The ends of the running commands, by process group. */
  readonly #running = new Map<number, Promise<unknown>>()

  static async create(): Promise<ReaderProject> {
    const ports = new Map<number, number>()
    for (const port of [...Object.values(COMPANION_PORTS), ...OTHER_PORTS]) ports.set(port, await freePort())
    return new ReaderProject(ports)
  }

  private constructor(ports: ReadonlyMap<number, number>) {
    this.#ports = ports
    linkPackages(this.folder)
    mkdirSync(join(this.folder, 'tmp'))
    // With an empty cache, each page's broker and commands would compile their code and save it again.
    const codeCache = `ottla-code-${process.getuid?.()}`
    mkdirSync(join(tmpdir(), codeCache), { recursive: true, mode: 0o700 })
    symlinkSync(join(tmpdir(), codeCache), join(this.folder, 'tmp', codeCache))
    this.write('package.json', '{ "type": "module" }')
    process.on('exit', this.#killAll)
  }

  /** Replaces the default ports and `/tmp` with those of this project. */
  relocate(text: string): string {
    return text
      .replace(/(?<=(?:localhost|127\.0\.0\.1):|--port )\d{4}\b/g, (port) => String(this.#ports.get(+port) ?? port))
      .replaceAll('localhost:', '127.0.0.1:')
      .replaceAll('/tmp/', `${this.folder}/tmp/`)
  }

  /** Returns the flags that move a broker, and the servers that its command names, to the ports of this project. */
  brokerFlags(command: string): string {
    const names = [...command.matchAll(/--with (\S+)/g)].flatMap(([, list]) => list!.split(','))
    if (names.includes('tables')) names.push('connect')
    const companions = Object.entries(COMPANION_PORTS).filter(([name]) => names.includes(name))
    const flags = companions.map(([name, port]) => `--with ${name}=127.0.0.1:${port}`)
    return ['--override listeners=PLAINTEXT://127.0.0.1:9092', ...flags].join(' ')
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true })
    writeFileSync(join(this.folder, path), this.relocate(text))
  }

  /**
   * Copies a directory of the workspace into the project, with this project's ports in its files. It must not follow
   * links, because a file that is written through `node_modules` changes the workspace and pnpm's store.
   */
  copy(from: string, to = from): void {
    for (const entry of readdirSync(join(root, from), { withFileTypes: true })) {
      if (/^(node_modules|data|\..*|shop\.db.*)$/.test(entry.name)) continue
      const [source, target] = [join(from, entry.name), join(to, entry.name)]
      if (entry.isDirectory()) this.copy(source, target)
      else if (entry.isFile()) this.write(target, readFileSync(join(root, source), 'utf8'))
    }
  }

  /** Starts a shell script in a process group of its own. The script stops at the first command that fails. */
  start(script: string): ShellCommand {
    // With the trap, the shell outlives Ctrl-C and reports the exit code of the interrupted command.
    const child = spawn('sh', ['-e', '-c', `trap : INT\n${this.relocate(script)}`], {
      cwd: this.folder,
      env: this.#environment(),
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    const group = child.pid!
    const ended = once(child, 'close').then(([code]) => {
      this.#running.delete(group)
      return code as number | null
    })
    this.#running.set(group, ended)
    let output = ''
    let onOutput = () => {}
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (chunk: string) => {
        output += chunk
        onOutput()
      })
    }
    return {
      get output() {
        return output
      },
      ended,
      waitForOutput: (condition) =>
        new Promise((resolve, reject) => {
          onOutput = () => void (condition(output) && resolve())
          onOutput()
          ended.then((code) => reject(new Error(`it exited with code ${code} before it printed its output`)), reject)
        }),
      interrupt: () => this.#signal(group, 'SIGINT'),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    process.off('exit', this.#killAll)
    this.#killAll()
    await Promise.all(this.#running.values())
    rmSync(this.folder, { recursive: true, force: true })
  }

  #environment(): NodeJS.ProcessEnv {
    const addresses = {
      OTTLA_BOOTSTRAP_SERVER: '127.0.0.1:9092',
      OTTLA_REGISTRY: 'http://127.0.0.1:8081',
      OTTLA_CONNECT_URL: 'http://127.0.0.1:8083',
      OTTLA_SQL_URL: 'http://127.0.0.1:8088',
      OTTLA_TABLES_URL: 'http://127.0.0.1:8181',
    }
    // The developer's saved profiles and other variables must not reach the commands.
    return {
      PATH: [
        ...['node_modules/.bin', '.local/bin'].map((path) => join(this.folder, path)),
        dirname(process.execPath),
        process.env.PATH,
      ].join(delimiter),
      HOME: this.folder,
      TMPDIR: join(this.folder, 'tmp'),
      ...Object.fromEntries(Object.entries(addresses).map(([name, address]) => [name, this.relocate(address)])),
    }
  }

  readonly #killAll = () => {
    for (const group of this.#running.keys()) this.#signal(group, 'SIGKILL')
  }

  #signal(group: number, signal: NodeJS.Signals): void {
    if (!this.#running.has(group)) return
    try {
      process.kill(-group, signal)
    } catch (error) {
      // The group can have ended while its output is still being read. macOS reports that as EPERM.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
  }
}

/** Builds the libraries and the Streams examples, so that code is checked against the declarations that users see. */
export async function buildLibraries(): Promise<void> {
  const packages = readdirSync(join(root, 'packages')).filter((name) => name !== 'aliases')
  await compile(...packages.map((name) => `packages/${name}`), 'examples/streams')
}

/** Gives a directory a `node_modules` with the workspace's libraries and the other packages that the manual uses. */
export function linkPackages(folder: string): void {
  const links = {
    '@types': 'node_modules/@types',
    vitest: 'node_modules/vitest',
    zod: 'packages/connect/node_modules/zod',
    libsql: 'apps/cli/node_modules/libsql',
    pino: 'packages/app-kit/node_modules/pino',
    ...Object.fromEntries(readdirSync(join(root, 'packages')).map((name) => [`@ottla/${name}`, `packages/${name}`])),
  }
  for (const name of ['@ottla', '.bin']) mkdirSync(join(folder, 'node_modules', name), { recursive: true })
  for (const [name, path] of Object.entries(links)) symlinkSync(join(root, path), join(folder, 'node_modules', name))
  const programs = { ottla: `node '${ottlaFile()}'`, tsc: `'${join(root, 'node_modules/.bin/tsc')}'` }
  for (const [name, command] of Object.entries(programs)) {
    writeFileSync(join(folder, 'node_modules/.bin', name), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 })
  }
}
