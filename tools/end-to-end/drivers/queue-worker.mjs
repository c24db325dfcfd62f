/**
 * A worker of a queue, which appends the number of each finished job to a file. It loads the client from the workspace
 * at `--build`, so that the same source runs before and after an upgrade.
 */
import { appendFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

const names = ['build', 'bootstrap-server', 'done-file']
const { values: flags } = parseArgs({ options: Object.fromEntries(names.map((name) => [name, { type: 'string' }])) })
const { resolve } = createRequire(join(flags.build, 'packages/streams/package.json'))
const { connect, json, topic } = await import(pathToFileURL(resolve('@ottla/client')).href)

const client = await connect({ bootstrapServers: flags['bootstrap-server'], defaults: 'safe-v1' })
const worker = client.shareConsumer({ groupId: 'senders', topics: [topic('mails', { value: json() })] })
process.on('SIGTERM', () => void worker.close())
try {
  await worker.run({
    concurrency: 4,
    async eachRecord({ value }) {
      await delay(value.takesMs)
      appendFileSync(flags['done-file'], `${value.number} ${process.pid}\n`)
    },
  })
} finally {
  await client.close()
}
