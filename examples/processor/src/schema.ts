import { json, string, topic } from '@ottla/client'
import { z } from 'zod'

export const Order = z.object({ customer: z.string() })
export const Payment = z.object({ id: z.string(), customer: z.string(), currency: z.string(), cents: z.int() })
export type Payment = z.infer<typeof Payment>

/** Orders and their payments have the order's id as their key. */
export const orders = topic('orders', { key: string(), value: json({ schema: Order }) })
export const payments = topic('payments', { key: string(), value: json({ schema: Payment }) })
export const customers = topic('customers', {
  key: string(),
  value: json({ schema: z.object({ region: z.string() }) }),
})
