import type { ShareRecord } from '@ottla/client'
import { flagTool, warn } from '../runner/flag-tool.ts'
import { ACCESS_FLAGS, serversOf } from '../runner/tool-client.ts'
import { ConsoleReading, READING_FLAGS, readConsoleFlags } from './console-reading.ts'

const NAME = 'console-share-consumer'

export const main = flagTool({
  about: 'Print the records of a topic as a member of a share group.',
  flags: {
    ...ACCESS_FLAGS,
    'topic <topic>': 'the topic; required',
    'group <group>': `the share group; ${NAME} by default`,
    release: 'release each record after it is printed, instead of accepting it',
    reject: 'reject each record after it is printed, instead of accepting it',
    'reject-message-on-error': 'reject a record that cannot be formatted, and continue',
    ...READING_FLAGS,
    'consumer-config <file>': 'deprecated name of --command-config',
  },
  async run(flags) {
    const topic = flags.required('topic')
    const verdict = flags.atMostOne(['reject', 'release']) ?? 'accept'
    const servers = serversOf(flags)
    const { settings: given, format } = await readConsoleFlags(flags, 'consumer-config')
    const settings = new Map([['client.id', NAME], ['group.id', NAME], ...given])
    settings.set('share.acknowledgement.mode', 'explicit')
    const reading = new ConsoleReading(flags, format)
    await reading.withClient({ servers, settings }, async (client, sorted, stop) => {
      const consumer = client.shareConsumer({ ...sorted.shareConsumer, topics: [topic] })
      await reading.run<ShareRecord>(consumer, stop, {
        onPrinted(records) {
          for (const record of records) record[verdict]()
        },
        onUnprintable: flags.has('reject-message-on-error') ? reject : undefined,
      })
      await consumer.commit()
    })
  },
})

function reject(record: ShareRecord, error: Error): void {
  warn(`ERROR Rejecting offset ${record.offset} of ${record.topic}-${record.partition}: ${error.message}`)
  record.reject()
}
