/** Other projects' implementations of Iceberg: three readers and a REST catalog. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { AppProcess } from './apps/app-process.ts'
import { adopt, lastLines, runProgram } from './child-program.ts'
import { findJava, icebergJars, icebergSparkJars } from './java.ts'
import { QUICK_START_FLAGS } from './kafka-program.ts'
import { ToolError } from './tool-error.ts'
import { cacheFolder, workspaceFolder } from './workspace.ts'

export interface TableQuery {
  /** Iceberg's catalog properties, such as `uri` and `credential`. */
  readonly catalog: Readonly<Record<string, string>>
  /** The namespace and the name, with a dot between them. */
  readonly table: string
  /** The value has the same form as in a `TableRow`. */
  readonly where?: readonly [column: string, operator: '=' | '<' | '>', value: unknown] | readonly [string, 'is null']
}

/**
 * A row, in the same form from every reader. Integers and decimals are strings, bytes are hexadecimal, times are in
 * ISO 8601 with microseconds, and maps are objects.
 */
export type TableRow = Readonly<Record<string, unknown>>

/** The interpreter for which `.ci/install` installs PyIceberg and DuckDB. */
export function tableReadersPython(): string {
  return join(cacheFolder(), 'iceberg-readers/bin/python')
}

export function hasTableReaders(): boolean {
  return existsSync(join(cacheFolder(), 'iceberg-readers/bin/pyiceberg'))
}

/** Installs Spark, ClickHouse and PyIceberg with the AWS SDK into the cache, and returns their interpreter. */
export async function installTableEngines(): Promise<string> {
  const directory = cacheFolder('iceberg-engines')
  const python = join(directory, 'bin/python')
  if (existsSync(join(directory, 'bin/pyiceberg'))) return python
  await runProgram('python3', ['-m', 'venv', directory])
  const packages = ['chdb==4.6.0', 'pyspark==4.1.*', 'pyiceberg[pyarrow]==0.12.0', 'boto3']
  const { code, stderr } = await runProgram(python, ['-m', 'pip', 'install', '--quiet', '--no-compile', ...packages], {
    timeoutMs: 900_000,
  })
  if (code !== 0) throw new ToolError(`could not install ${packages.join(', ')}: ${lastLines(stderr, 5)}`)
  return python
}

/** A reader in a process that stays alive between queries, because starting it costs far more than a query. */
export class TableReader {
  static readonly NAMES = ['pyiceberg', 'duckdb', 'java'] as const
  readonly name: string
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string>
  #errors = ''

  static async start(name: (typeof TableReader.NAMES)[number]): Promise<TableReader> {
    if (name === 'java') return new TableReader(name, spawn(...(await buildJavaCommand('IcebergReader.java'))))
    if (!hasTableReaders()) throw new ToolError('PyIceberg and DuckDB are not installed; .ci/install shows how')
    const env = { ...process.env, AWS_EC2_METADATA_DISABLED: 'true' }
    return new TableReader(name, spawn(tableReadersPython(), [driverPath('iceberg-reader.py'), name], { env }))
  }

  /** Starts a large engine, which is installed on first use. It takes no filter and no login. */
  static async startEngine(name: 'spark' | 'clickhouse'): Promise<TableReader> {
    const args = [driverPath('iceberg-reader.py'), name, name === 'spark' ? await icebergSparkJars() : '']
    const env = { ...process.env, AWS_EC2_METADATA_DISABLED: 'true', SPARK_LOCAL_IP: '127.0.0.1', TZ: 'UTC' }
    return new TableReader(name, spawn(await installTableEngines(), args, { env }))
  }

  private constructor(name: string, child: ChildProcessWithoutNullStreams) {
    adopt(child)
    this.name = name
    this.#child = child
    this.#lines = createInterface(child.stdout)[Symbol.asyncIterator]()
    const keep = (text: unknown) => {
      this.#errors = lastLines(`${this.#errors}\n${text}`, 20)
    }
    child.stderr.on('data', keep)
    child.stdin.on('error', keep)
  }

  async read(query: TableQuery): Promise<TableRow[]> {
    this.#child.stdin.write(`${JSON.stringify(query)}\n`)
    const line = await this.#lines.next()
    if (line.done) throw new ToolError(`${this.name} exited: ${this.#errors}`)
    const { rows, error } = JSON.parse(line.value)
    if (error !== undefined)
      throw new ToolError(`${this.name} cannot read ${query.table} ${query.where ?? ''}: ${error}`)
    return rows
  }

  stop(): void {
    this.#child.kill('SIGKILL')
  }
}

/** Starts Iceberg's own REST catalog, with its database and its tables in an existing directory. */
export async function startJavaCatalog(directory: string): Promise<{ readonly uri: string } & AsyncDisposable> {
  const server = new AppProcess('the REST catalog', ...(await buildJavaCommand('IcebergCatalog.java', directory)))
  const [, uri] = await server.printed(/listening on (\S+)\/\n/, 240_000)
  return { uri: uri!, [Symbol.asyncDispose]: () => server.kill() }
}

async function buildJavaCommand(driver: string, ...args: string[]): Promise<[string, string[]]> {
  const flags = [...QUICK_START_FLAGS, '-cp', `${await icebergJars()}/*`]
  return [(await findJava()).java, [...flags, driverPath(driver), ...args]]
}

export function driverPath(name: string): string {
  return join(workspaceFolder(), 'tools/rig/drivers', name)
}
