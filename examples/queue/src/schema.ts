import { json, topic } from '@ottla/client'
import { z } from 'zod'

export const reports = topic('reports', { value: json({ schema: z.object({ id: z.string(), month: z.string() }) }) })
