import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert } from '@ottla/platform'

const SETTINGS = {
  listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
}

/** Starts a broker inside the process, on a free local port and in a temporary directory. */
export async function startCheckBroker(): Promise<{ readonly bootstrap: string; stop(): Promise<void> }> {
  const { Broker, parseBrokerConfig, singleNodeSettings } = await import('@ottla/broker')
  // Under tsx, `import()` and `require` load separate copies of a module. The broker must recognize its platform's errors.
  const { defaultPlatform } = await import('../../define/context.ts')
  const platform = defaultPlatform()
  const directory = mkdtempSync(join(tmpdir(), 'ottla-check-'))
  const release = async () => {
    await platform.workers.close()
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    const { config } = parseBrokerConfig(
      new Map([...singleNodeSettings, ...Object.entries(SETTINGS), ['log.dirs', directory]]),
    )
    assert(config !== undefined, "the settings of a check's broker are valid")
    const broker = await Broker.start({ platform, config, unformatted: 'format' })
    return { bootstrap: `127.0.0.1:${broker.listeners[0]!.port}`, stop: () => broker.stop().finally(release) }
  } catch (error) {
    await release()
    throw error
  }
}
