// @module-tag end-to-end
import { statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, succeeded } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import { BrokerProcess, ottla } from '@ottla/rig'
import { expect, it, onTestFinished } from 'vitest'

/** `ulimit -f` counts blocks of 512 or 1,024 bytes, depending on the shell. The sparse log file exceeds either. */
const LIMIT_BLOCKS = 1 << 20
const LOG_BYTES = 2 * 1024 * LIMIT_BLOCKS

it('keeps serving when its log file has reached the size limit of the process', async () => {
  const log = join(temporaryDirectory(onTestFinished), 'broker.log')
  writeFileSync(log, '')
  truncateSync(log, LOG_BYTES)
  const program = ottla()
  const broker = await BrokerProcess.launch({
    ...program,
    command(place) {
      const { file, args } = program.command(place)
      return { file: 'sh', args: ['-c', `ulimit -f ${LIMIT_BLOCKS} && exec "$@" 2>>"$0"`, log, file, ...args] }
    },
  })
  onTestFinished(() => broker.dispose())
  const client = await connect({ bootstrapServers: broker.bootstrap })
  onTestFinished(() => client.close())

  // The broker logs each new topic.
  succeeded(await client.admin.topics.create([{ name: 'orders' }]))
  expect(await client.produce('orders', [{ value: 'paid' }])).toMatchObject([{ offset: 0 }])
  expect(statSync(log).size).toBe(LOG_BYTES)
})
