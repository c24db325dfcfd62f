// Three workers share one partition as a queue. Run `npm start` and `npm run setup` in the root, then:
//   node examples/queue/queue.mjs [host:port]
import { setTimeout as delay } from 'node:timers/promises'
import { connect, json, succeeded, topic } from '@ottla/client'

const client = await connect({ bootstrapServers: process.argv[2] ?? '127.0.0.1:9092', defaults: 'safe-v1' })
const mails = topic(`mails-${Date.now()}`, { value: json() })
const groupId = `${mails.name}-senders`

succeeded(await client.admin.topics.create([{ name: mails.name, partitions: 1 }]))
// By default, a new share group starts at the end of the topic.
succeeded(
  await client.admin.configs.alter([
    {
      resource: { type: 'group', name: groupId },
      changes: [{ name: 'share.auto.offset.reset', value: 'earliest', operation: 'set' }],
    },
  ]),
)

const addresses = ['sales@example.com', 'busy@example.com', 'not an address', 'help@example.com', 'jobs@example.com']
await client.producer().send(
  mails,
  addresses.map((to) => ({ value: { to } })),
)

const allDone = new AbortController()
let left = addresses.length

async function work(name) {
  // Acquire one record at a time, so that a slow mail does not delay the others.
  const settings = { shareAcquireMode: 'record_limit', maxPollRecords: 1 }
  for await (const mail of client.shareConsumer({ groupId, topics: [mails], ...settings, signal: allDone.signal })) {
    const outcome = await send(mail.value.to, mail.deliveryCount)
    console.log(`${name}: ${mail.value.to}, attempt ${mail.deliveryCount}: ${outcome}`)
    if (outcome === 'try again') mail.retry(outcome, { delayMs: 200 })
    else if (outcome === 'invalid') mail.reject(outcome)
    // A record that was neither released nor rejected is accepted on the next iteration.
    if (outcome !== 'try again' && --left === 0) allDone.abort()
  }
}

/** A fake mail server. */
async function send(to, attempt) {
  await delay(300)
  if (!to.includes('@')) return 'invalid'
  return to.startsWith('busy') && attempt < 3 ? 'try again' : 'sent'
}

await Promise.all(['worker 1', 'worker 2', 'worker 3'].map(work))
await client.close()
