import { openShop } from './shop.ts'

const { client, orders } = await openShop()
const placedAt = new Date()

const sent = await client.producer().send(orders, [
  { key: 'c-17', value: { id: 7541230098120704001n, country: 'DE', total: '19.90', coupon: null, placedAt } },
  { key: 'c-42', value: { id: 7541230098120704002n, country: 'FR', total: '1200.00', coupon: 'SPRING', placedAt } },
  { key: 'c-17', value: { id: 7541230098120704003n, country: 'DE', total: '5.45', coupon: 'WELCOME', placedAt } },
])
for (const { partition, offset } of sent) console.log(`stored in partition ${partition} at offset ${offset}`)

await client.close()
