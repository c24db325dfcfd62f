/** Runs real database servers in a temporary directory, for tests and benchmarks. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { openMysqlSession } from './mysql-session.ts'

export interface DatabaseServer {
  readonly port: number
  readonly user: string
  readonly password: string
  /** Returns the JDBC URL of a database on this server. */
  url(database: string): string
  /** Runs SQL with the database's command-line client. Returns the printed rows, with `|` between columns. */
  sql(database: string, text: string): Promise<string[]>
  /** Stops the server without a clean shutdown, and starts it again on the same port. */
  crash(): Promise<void>
  /** Stops the server and removes its directory. */
  stop(): Promise<void>
}

interface Launch {
  readonly file: string
  readonly args: (port: number) => string[]
  /** Matches the output with which the server reports that it accepts connections. */
  readonly ready: RegExp
  readonly killSignal: NodeJS.Signals
}

const USER = 'ottla'
const PASSWORD = 'pass word'
const PORT_ATTEMPTS = 5
const run = promisify(execFile)

/** Returns the directory of the PostgreSQL binaries, if they are installed. `OTTLA_POSTGRES_BIN` selects one. */
export function findPostgres(): string | undefined {
  if (process.env.OTTLA_POSTGRES_BIN) return process.env.OTTLA_POSTGRES_BIN
  const debian = '/usr/lib/postgresql'
  const versions = existsSync(debian) ? readdirSync(debian).sort((one, other) => Number(other) - Number(one)) : []
  const initdb = findProgram(
    'initdb',
    versions.map((version) => join(debian, version, 'bin')),
  )
  return initdb && dirname(initdb)
}

/** Returns the path of the MariaDB server, if both the server and the client are installed. */
export function findMariadb(): string | undefined {
  return findProgram('mariadb') && findProgram('mariadbd', ['/usr/sbin'])
}

/** Returns the path of the MySQL server. It is not searched for, because MariaDB installs a `mysqld` too. */
export function findMysql(): string | undefined {
  return process.env.OTTLA_MYSQLD || undefined
}

/** The options with which MySQL and MariaDB write a binlog for change data capture, without waiting for the disk. */
export const BINLOG_FLAGS = [
  '--log-bin=binlog',
  '--binlog-format=ROW',
  '--server-id=1',
  '--sync-binlog=0',
  '--innodb-flush-log-at-trx-commit=2',
  '--default-time-zone=+00:00',
] as const

/** Starts PostgreSQL with logical replication enabled. `settings` are postgresql.conf parameters. */
export async function startPostgres(settings: Readonly<Record<string, string>> = {}): Promise<DatabaseServer> {
  const bin = findPostgres()
  if (bin === undefined) throw new Error('PostgreSQL is not installed')
  const server = new ServerProcess()
  const data = join(server.folder, 'data')
  const passwordFile = server.write('password', PASSWORD)
  await server.prepare(join(bin, 'initdb'), [
    '-D',
    data,
    '-U',
    USER,
    '--pwfile',
    passwordFile,
    '-A',
    'scram-sha-256',
    '-E',
    'UTF8',
    '--no-locale',
    '--no-sync',
  ])
  const all = {
    listen_addresses: '127.0.0.1',
    unix_socket_directories: '',
    wal_level: 'logical',
    max_replication_slots: '50',
    fsync: 'off',
    ...settings,
  }
  await server.start({
    file: join(bin, 'postgres'),
    args: (port) => [
      '-D',
      data,
      '-p',
      String(port),
      ...Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
    ],
    ready: /ready to accept connections/,
    killSignal: 'SIGQUIT',
  })
  const client = [
    '-XqAt',
    '-v',
    'ON_ERROR_STOP=1',
    '-P',
    'null=NULL',
    '-h',
    '127.0.0.1',
    '-p',
    String(server.port),
    '-U',
    USER,
  ]
  const env = { PGPASSWORD: PASSWORD, PGTZ: 'UTC', PGCLIENTENCODING: 'UTF8' }
  return server.describe('postgresql', (database, text) =>
    runClient(join(bin, 'psql'), [...client, database], text, env),
  )
}

/** Starts MariaDB. `flags` are further options of the server, such as those in `BINLOG_FLAGS`. */
export async function startMariadb(flags: readonly string[] = []): Promise<DatabaseServer> {
  const file = findMariadb()
  if (file === undefined) throw new Error('MariaDB is not installed')
  const server = new ServerProcess()
  const common = [
    '--no-defaults',
    `--datadir=${join(server.folder, 'data')}`,
    '--innodb-log-file-size=8M',
    '--innodb-use-native-aio=0',
  ]
  await server.prepare(findProgram('mariadb-install-db')!, [...common, '--skip-test-db', '--skip-name-resolve'])
  const init = server.write(
    'init.sql',
    `GRANT ALL ON *.* TO '${USER}'@'127.0.0.1' IDENTIFIED BY '${PASSWORD}' WITH GRANT OPTION;\n`,
  )
  const own = [
    '--socket=socket',
    '--skip-ssl',
    '--bind-address=127.0.0.1',
    '--skip-name-resolve',
    `--init-file=${init}`,
    '--character-set-server=utf8mb4',
  ]
  await server.start({
    file,
    args: (port) => [...common, ...own, ...flags, `--port=${port}`],
    ready: /ready for connections/,
    killSignal: 'SIGKILL',
  })
  const client = [
    '--no-defaults',
    '-NBr',
    '--skip-ssl',
    '--default-character-set=utf8mb4',
    '-h',
    '127.0.0.1',
    '-P',
    String(server.port),
    '-u',
    USER,
  ]
  return server.describe('mysql', async (database, text) => {
    const rows = await runClient(findProgram('mariadb')!, [...client, database], `SET time_zone = '+00:00'; ${text}`, {
      MYSQL_PWD: PASSWORD,
    })
    return rows.map((row) => row.replaceAll('\t', '|'))
  })
}

/** Starts MySQL, which writes a binlog by default. `flags` are further options of the server. */
export async function startMysql(flags: readonly string[] = []): Promise<DatabaseServer> {
  const file = findMysql()
  if (file === undefined) throw new Error('MySQL is not installed; set OTTLA_MYSQLD to the path of its mysqld')
  const server = new ServerProcess()
  const common = ['--no-defaults', `--datadir=${join(server.folder, 'data')}`, '--innodb-use-native-aio=0']
  await server.prepare(file, [...common, '--initialize-insecure'])
  const account = `'${USER}'@'127.0.0.1'`
  const init = server.write(
    'init.sql',
    `CREATE USER IF NOT EXISTS ${account} IDENTIFIED BY '${PASSWORD}';\nGRANT ALL ON *.* TO ${account} WITH GRANT OPTION;\n`,
  )
  const own = [
    '--socket=socket',
    '--mysqlx=0',
    '--bind-address=127.0.0.1',
    '--skip-name-resolve',
    `--init-file=${init}`,
  ]
  await server.start({
    file,
    args: (port) => [
      ...common,
      ...own,
      '--character-set-server=utf8mb4',
      '--performance-schema=0',
      ...flags,
      `--port=${port}`,
    ],
    ready: /ready for connections/,
    killSignal: 'SIGKILL',
  })
  return server.describe('mysql', async (database, text) => {
    const session = await openMysqlSession({ port: server.port, user: USER, password: PASSWORD }, database)
    return session.sql(`SET time_zone = '+00:00'; ${text}`).finally(session.close)
  })
}

export class ServerProcess {
  readonly folder: string
  port = 0
  /** The user to run the server as when the tests run as root, because neither server runs as root. */
  readonly #owner = process.getuid?.() === 0 ? { uid: idOfNobody('-u'), gid: idOfNobody('-g') } : undefined
  #child: ChildProcess | undefined
  #launch!: Launch

  constructor() {
    // Root's own temporary directory may be inaccessible to other users.
    this.folder = mkdtempSync(join(this.#owner === undefined ? tmpdir() : '/tmp', 'ottla-database-'))
    if (this.#owner !== undefined) chownSync(this.folder, this.#owner.uid, this.#owner.gid)
  }

  write(name: string, text: string): string {
    const path = join(this.folder, name)
    writeFileSync(path, text)
    if (this.#owner !== undefined) chownSync(path, this.#owner.uid, this.#owner.gid)
    return path
  }

  async prepare(file: string, args: readonly string[]): Promise<void> {
    try {
      await run(file, args, this.#spawnOptions)
    } catch (error) {
      await this.remove()
      throw error
    }
  }

  /** Starts the server. Another process can take the free port first, so a failed start is retried on a new port. */
  async start(launch: Launch): Promise<void> {
    this.#launch = launch
    process.once('exit', this.#kill)
    await this.#retry(async () => {
      this.port = await freePort()
      await this.#spawn()
    })
  }

  describe(scheme: string, sql: DatabaseServer['sql']): DatabaseServer {
    return {
      port: this.port,
      user: USER,
      password: PASSWORD,
      url: (database) => `jdbc:${scheme}://127.0.0.1:${this.port}/${database}`,
      sql,
      crash: () => this.crash(),
      stop: () => this.remove(),
    }
  }

  async crash(): Promise<void> {
    await this.#end()
    await this.#retry(() => this.#spawn())
  }

  get #spawnOptions() {
    return { ...this.#owner, cwd: this.folder, env: { PATH: process.env.PATH, LC_ALL: 'C', TMPDIR: this.folder } }
  }

  async #retry(start: () => Promise<void>): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await start()
      } catch (error) {
        if (attempt < PORT_ATTEMPTS) await delay(500 * attempt)
        else return this.remove().then(() => Promise.reject(error))
      }
    }
  }

  #spawn(): Promise<void> {
    const { file, args, ready } = this.#launch
    const child = spawn(file, args(this.port), { ...this.#spawnOptions, stdio: ['ignore', 'pipe', 'pipe'] })
    this.#child = child
    let output = ''
    return new Promise((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk: Buffer) => {
          output = output.slice(-8192) + chunk.toString()
          if (ready.test(output)) resolve()
        })
      child.once('error', reject)
      child.once('exit', () => reject(new Error(`${file} ended before it was ready:\n${output}`)))
    })
  }

  readonly #kill = () => this.#child?.kill(this.#launch.killSignal) ?? false

  async #end(): Promise<void> {
    if (this.#kill()) await once(this.#child!, 'exit')
  }

  async remove(): Promise<void> {
    process.off('exit', this.#kill)
    await this.#end()
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function runClient(
  file: string,
  args: readonly string[],
  input: string,
  env: NodeJS.ProcessEnv,
): Promise<string[]> {
  const running = run(file, args, { env, maxBuffer: 256 * 2 ** 20 })
  // Ignore write errors from a client that exits early. Its exit code reports the failure.
  running.child.stdin!.on('error', () => {}).end(input)
  return (await running).stdout.split('\n').slice(0, -1)
}

export function findProgram(name: string, folders: readonly string[] = []): string | undefined {
  return [...folders, ...(process.env.PATH ?? '').split(delimiter)].map((folder) => join(folder, name)).find(existsSync)
}

function idOfNobody(flag: string): number {
  return Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }))
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await new Promise((resolve) => server.close(resolve))
  return port
}
