import { join } from 'node:path'
import { BrokerProcess, type BrokerProgram, runProgram, SqlProcess, workspaceFolder } from '@ottla/rig'
import { bringWithNpm, bringWithPip } from '../brought-clients.ts'

type Tell = (line: string) => void

/** Tests `ottla-sql` with third-party clients of ksqlDB, and returns whether all passed. */
export async function judgeSqlServer(program: BrokerProgram, tell: Tell): Promise<boolean> {
  // ksql-python-ng passes an argument that httpx 0.28 has removed, and imports a module that Python has removed.
  const packages = ['ksql-python-ng==0.29.0.1', 'ksqldb==1.0.1', 'httpx==0.27.2', 'standard-telnetlib==3.13.0']
  const python = await bringWithPip(packages, tell)
  const npmFolder = await bringWithNpm(['ksqldb-client@1.0.5'], tell)
  const drivers = join(workspaceFolder(), 'tools/conformance/drivers')
  const broker = await BrokerProcess.launch(program, { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  let server: SqlProcess | undefined
  try {
    server = await SqlProcess.start({
      'bootstrap.servers': broker.bootstrap,
      'state.dir': join(broker.folder, 'sql-state'),
      'cache.max.bytes.buffering': 0,
    })
    const runs = [
      [python, ['-P', join(drivers, 'sql-clients.py'), server.url]],
      [process.execPath, [join(drivers, 'sql-clients.mjs'), server.url, npmFolder]],
    ] as const
    let hasPassed = true
    for (const [file, args] of runs) {
      const { code, stdout, stderr } = await runProgram(file, args, { cwd: broker.folder, timeoutMs: 300_000 })
      tell(`${stdout}${code === 0 ? '' : stderr}`.trimEnd())
      hasPassed &&= code === 0
    }
    return hasPassed
  } finally {
    await server?.process.kill()
    await broker.dispose()
  }
}
