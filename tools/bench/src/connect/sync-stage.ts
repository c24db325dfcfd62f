/** The servers between which `ottla sync` is measured. */
import { parseAddress } from '@ottla/connect-databases/sync'
import { startPostgres } from '@ottla/connect-databases/testing'
import { BrokerProcess, ConnectProcess, ottla, runProgram, ToolError } from '@ottla/rig'

export interface Database extends AsyncDisposable {
  readonly url: string
  /** Runs statements in a session of their own. */
  sql(text: string): Promise<string[]>
  /** Runs statements on an open connection. */
  write(sql: string): Promise<void>
  /** Returns the value of a query with at most one row. */
  select(sql: string): Promise<unknown>
}

export async function startDatabase(settings: Readonly<Record<string, string>> = {}): Promise<Database> {
  const server = await startPostgres({ max_wal_size: '8GB', ...settings })
  const url = `postgresql://${server.user}:${encodeURIComponent(server.password)}@127.0.0.1:${server.port}/postgres`
  const connection = await openDatabase(url)
  return {
    ...connection,
    url,
    sql: (text) => server.sql('postgres', text),
    [Symbol.asyncDispose]: () => connection[Symbol.asyncDispose]().then(server.stop),
  }
}

export async function openDatabase(url: string): Promise<Omit<Database, 'url' | 'sql'>> {
  const address = parseAddress(url)
  const connection = await address.dialect.connect(address)
  return {
    write: (sql) => connection.write([{ sql }]),
    select: async (sql) => (await (await connection.openCursor(sql)).read(2))[0]?.[0],
    [Symbol.asyncDispose]: () => connection.close(),
  }
}

/** Starts a broker, and the Connect worker of the build whose command is `file`. */
export async function startWorker(file: string, heapMb: number | undefined) {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const { bootstrap, folder } = broker
  const args = [...(heapMb === undefined ? [] : [`--max-old-space-size=${heapMb}`]), file, 'connect-distributed']
  let worker: ConnectProcess | undefined
  const stop = async () => {
    await worker?.end('SIGKILL')
    await broker.dispose()
  }
  try {
    worker = await ConnectProcess.prepare(
      { name: 'ottla', file: process.execPath, args },
      { bootstrap, folder, groupId: 'sync' },
    )
    await worker.start()
  } catch (error) {
    await stop()
    throw error
  }
  const servers = ['-b', bootstrap, '--url', `http://${worker.workerId}`]
  return {
    broker,
    worker,
    async createSync(source: Database, target: Database, flags: readonly string[]): Promise<void> {
      const places = ['--from', source.url, '--to', target.url, ...servers]
      const created = await runProgram(process.execPath, [file, 'sync', 'create', 'shop', ...flags, ...places])
      if (created.code !== 0) throw new ToolError(String(created.stderr))
    },
    [Symbol.asyncDispose]: stop,
  }
}
