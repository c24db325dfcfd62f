import { connect } from '@ottla/client'

export async function open({ bootstrap, topic }) {
  const client = await connect({ bootstrapServers: bootstrap, defaults: 'safe-v1' })
  return {
    consume(isEnough) {
      const stop = new AbortController()
      return client.consumer({ groupId: `bench-${process.pid}`, topics: [topic], signal: stop.signal }).run({
        onFailure: { deadLetterTopic: `${topic}-dead` },
        eachRecords(records) {
          let count = 0
          for (const { value } of records) if (value.length > 0) count += 1
          if (isEnough(count)) stop.abort()
        },
      })
    },
    close: () => client.close(),
  }
}
