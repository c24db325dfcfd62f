import { json, string, topic } from '@ottla/client'
import { z } from 'zod'

export const Order = z.object({
  id: z.string().min(1),
  customer: z.string(),
  cents: z.int().nonnegative(),
  placed: z.iso.datetime({ offset: true }), // a Date would cut microseconds
})
export type Order = z.infer<typeof Order>

export const orders = topic('orders', { key: string(), value: json({ schema: Order }) })
