// @module-tag end-to-end
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { AppProcess, BrokerProcess, freePort, ottla, ottlaFile } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const WITHIN_MS = 120_000

test('the servers wait for a broker that starts after them, and say so', async () => {
  const port = await freePort()
  const folder = temporaryDirectory(onTestFinished)
  await ottla().prepare({ folder, ports: [], settings: {} })
  const workerFile = join(folder, 'worker.properties')
  const converters = ['key', 'value'].map(
    (part) => `${part}.converter=org.apache.kafka.connect.storage.StringConverter`,
  )
  const topics = ['config', 'offset', 'status'].map(
    (name) => `${name}.storage.topic=${name}s\n${name}.storage.replication.factor=1`,
  )
  writeFileSync(
    workerFile,
    ['bootstrap.servers=old.invalid:9092', 'group.id=workers', 'defaults=safe-v1', ...converters, ...topics].join('\n'),
  )
  const start = (...args: string[]) => {
    const env = { ...process.env, OTTLA_BOOTSTRAP_SERVER: `127.0.0.1:${port}` }
    const app = new AppProcess(args[0]!, process.execPath, [ottlaFile(), ...args, '--listen', '127.0.0.1:0'], { env })
    onTestFinished(() => app.kill())
    return app
  }
  const safe = ['--defaults', 'safe-v2']
  const worker = start('connect', 'start', workerFile)
  const stopped = start('schema-registry', 'start', ...safe)
  const unsafe = start('schema-registry', 'start')
  const servers = [
    worker,
    start('schema-registry', 'start', ...safe),
    start('tables', 'start', '--warehouse', folder, ...safe),
    start('rest', ...safe),
    start('console', ...safe),
  ]
  for (const app of [...servers, stopped]) await app.printed(/waiting for Kafka| on http:/, WITHIN_MS)
  for (const app of [worker, stopped]) expect(app.output).toContain('waiting for Kafka')
  expect(worker.output).toContain(
    `OTTLA_BOOTSTRAP_SERVER=127.0.0.1:${port} overrides bootstrap.servers=old.invalid:9092`,
  )
  await stopped.stop()
  await expect(unsafe.printed(/waiting for Kafka/, WITHIN_MS)).rejects.toThrow('exited unexpectedly with 3')

  const broker = await BrokerProcess.launch(ottla(), { ports: [port] })
  onTestFinished(() => broker.dispose())
  for (const app of servers) await app.printed(/ on http:/, WITHIN_MS)
})
