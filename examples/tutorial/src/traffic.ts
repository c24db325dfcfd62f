import { randomBytes, randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { openShop } from './shop.ts'

const { client, orders } = await openShop()
const producer = client.producer()
const countries = ['DE', 'FR', 'ES', 'IT']
let isRunning = true
process.on('SIGINT', () => {
  isRunning = false
})

function randomOrder() {
  const customer = randomInt(1000)
  const value = {
    id: randomBytes(8).readBigUInt64BE() >> 1n,
    country: countries[customer % countries.length]!,
    total: (randomInt(100, 20_000) / 100).toFixed(2),
    coupon: randomInt(5) === 0 ? 'SPRING' : null,
    placedAt: new Date(),
  }
  return { key: `c-${customer}`, value }
}

console.log('placing orders; press Ctrl-C to stop')
while (isRunning) {
  // The rate rises and falls between 5 and 45 orders a second.
  const length = Math.round(25 + 20 * Math.sin(Date.now() / 10_000))
  await producer.send(orders, Array.from({ length }, randomOrder))
  await delay(1000)
}
await client.close()
