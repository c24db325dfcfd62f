import { join } from 'node:path'
import { lastLines, runProgram } from '../child-program.ts'
import { ToolError } from '../tool-error.ts'
import { workspaceFolder } from '../workspace.ts'
import { AppProcess } from './app-process.ts'

const READY_WITHIN_MS = 60_000

let build: Promise<void> | undefined

/** A running `ottla-sql` of this workspace. */
export class SqlProcess {
  readonly url: string
  readonly process: AppProcess

  /** Builds the app, at most once per run. */
  static build(): Promise<void> {
    build ??= runProgram(process.execPath, [appPathOf('build.mjs')], { timeoutMs: 600_000 }).then(
      ({ code, stderr }) => {
        if (code !== 0) throw new ToolError(`ottla-sql does not build:\n${lastLines(stderr, 10)}`)
      },
    )
    return build
  }

  /** Builds the app, starts it, and waits until it serves. It listens on a free port by default. */
  static async start(
    settings: Readonly<Record<string, string | number>>,
    nodeFlags: readonly string[] = [],
    program: string = appPathOf('bin/ottla-sql.js'),
  ): Promise<SqlProcess> {
    await SqlProcess.build()
    const all = { listeners: 'http://127.0.0.1:0', 'ksql.connect.url': '', ...settings }
    const overrides = Object.entries(all).flatMap(([name, value]) => ['--override', `${name}=${value}`])
    const app = new AppProcess('ottla-sql', process.execPath, [...nodeFlags, program, ...overrides])
    try {
      return new SqlProcess((await app.printed(/ottla-sql on (\S+)/, READY_WITHIN_MS))[1]!, app)
    } catch (error) {
      await app.kill()
      throw error
    }
  }

  private constructor(url: string, app: AppProcess) {
    this.url = url
    this.process = app
  }

  /** Runs statements other than SELECT, and returns their results. */
  execute<Result = unknown>(ksql: string): Promise<Result[]> {
    return this.#post('/ksql', { ksql })
  }

  /** Runs a query to its end, and returns its rows. */
  async query(sql: string): Promise<unknown[][]> {
    const [, ...rows] = await this.#post<unknown[]>('/query-stream', { sql })
    const error = rows.find((row) => !Array.isArray(row))
    if (error === undefined) return rows as unknown[][]
    throw new Error(`${sql} failed: ${JSON.stringify(error)}`)
  }

  async #post<T>(path: string, body: object): Promise<T[]> {
    const response = await fetch(this.url + path, {
      method: 'POST',
      headers: { accept: 'application/json' },
      body: JSON.stringify(body),
    })
    if (response.ok) return (await response.json()) as T[]
    throw new Error(`${this.url}${path} responded with ${response.status}: ${await response.text()}`)
  }
}

function appPathOf(file: string): string {
  return join(workspaceFolder(), 'apps/sql-server', file)
}
