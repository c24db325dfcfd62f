// @module-tag end-to-end
import { cpSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { loadApi } from '@ottla/protocol/apis'
import { apiVersionsApi } from '@ottla/protocol/messages'
import { BrokerProcess, ottla, ottlaBuild, workspaceFolder } from '@ottla/rig'
import { afterEach, expect, test, vi } from 'vitest'

const program = mkdtempSync(join(tmpdir(), 'ottla-upgrade-'))
let broker: BrokerProcess | undefined

afterEach(async () => {
  await broker?.dispose()
  rmSync(program, { recursive: true, force: true })
  vi.unstubAllEnvs()
})

const said = (message: string) =>
  vi.waitUntil(() => broker!.output.includes(message), { timeout: 30_000, interval: 20 })

test('a broker whose installation was deleted still serves every API and compacts', { timeout: 120_000 }, async () => {
  const built = join(workspaceFolder(), 'apps/cli')
  await ottla().prepare({ folder: program, ports: [], settings: {} })
  for (const name of ['package.json', 'bin', 'dist'])
    cpSync(join(built, name), join(program, name), { recursive: true })
  symlinkSync(realpathSync(join(built, 'node_modules')), join(program, 'node_modules'))
  vi.stubEnv('OTTLA_LOG_LEVEL', 'debug')
  const settings = { 'log.cleaner.backoff.ms': '50' }
  broker = await BrokerProcess.launch(ottlaBuild(join(program, 'bin/ottla.js')), { settings })
  await said('the whole program is loaded')
  rmSync(join(program, 'dist'), { recursive: true })

  const client = await connect({ bootstrapServers: broker.bootstrap })
  const { apiKeys } = await client.send(apiVersionsApi, { clientSoftwareName: 'ottla', clientSoftwareVersion: '1' })
  expect(apiKeys.length).toBeGreaterThan(40)
  for (const { apiKey } of apiKeys) {
    // An empty request is often invalid. It is enough that the handler responds or closes the connection.
    const answer = client.send((await loadApi(apiKey))!, {}, { timeoutMs: 2_000 })
    await answer.catch((error: unknown) => expect(error).toBeInstanceOf(ConnectionError))
  }
  // Compaction starts the worker threads.
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' }
  await client.admin.createTopic({ name: 'greetings', partitions: 1, configs })
  for (let record = 0; record < 5; record++)
    await client.produce('greetings', [{ key: 'ann', value: `hello ${record}` }])
  await said('log compacted')
  await client.close()
  await broker.stop()
})
