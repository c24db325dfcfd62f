import { BadRecordError, type ConnectRecord, defineSink, defineTransform, formatValueAsJson } from '@ottla/connect'
import { z } from 'zod'

interface Order {
  id: string
  customerId: number
}

const settings = { url: z.url().describe('The address of the service.') }

async function call(url: string, request: RequestInit): Promise<string> {
  const response = await fetch(url, request)
  const body = await response.text()
  if (response.ok) return body
  const message = `${url} responded with ${response.status}`
  if (response.status === 404 || response.status === 422) throw new BadRecordError(`${message}: ${body}`)
  throw Object.assign(new Error(message), { response })
}

export const addCustomer = defineTransform({
  name: 'AddCustomer',
  settings,
  concurrency: 10,
  start: ({ url }) => ({
    async transform({ value: order }: ConnectRecord<string, Order | null>, { signal }) {
      if (order === null) return null // an event without a payload
      const customer = await call(`${url}/customers/${encodeURIComponent(order.customerId)}`, { signal })
      return { value: { ...order, customer: JSON.parse(customer) } }
    },
  }),
})

export const crmSink = defineSink({
  name: 'CrmSink',
  settings,
  start: ({ url }) => ({
    // An order can arrive twice, so the API must replace it by its ID.
    async put(records, { signal }) {
      if (records.length === 0) return
      const body = `[${records.map(formatValueAsJson).join(',')}]`
      await call(`${url}/orders`, { method: 'PUT', headers: { 'content-type': 'application/json' }, body, signal })
    },
  }),
})
