import { connect, string, topic } from '@ottla/client'
import { avro, RegistryClient } from '@ottla/serdes'
import type { Order } from './schemas.ts'

/** Connects to the broker, and describes the topic `orders`: the key is a customer's id, and the value is an order. */
export async function openShop(bootstrapServers = '127.0.0.1:9092', registryUrl = 'http://127.0.0.1:8081') {
  const client = await connect({ bootstrapServers, defaults: 'safe-v2' })
  const registry = new RegistryClient({ urls: registryUrl })
  const value = avro<Order>({ registry, longs: 'bigint', defaults: 'safe-v2' })
  return { client, orders: topic('orders', { key: string(), value }) }
}
