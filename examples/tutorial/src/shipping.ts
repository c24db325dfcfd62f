import { openShop } from './shop.ts'

const { client, orders } = await openShop()
process.on('SIGINT', () => client.close())

const consumer = client.consumer({
  groupId: 'shipping',
  topics: [orders],
})
for await (const { key, value } of consumer) {
  if (value !== null) console.log(`shipping order ${value.id} to ${key} in ${value.country}`)
}
