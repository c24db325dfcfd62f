import type { ServerResponse } from 'node:http'
import { protectiveHeaders } from '../routing/answers.ts'
import type { Outlet, StreamEvent } from './outlet.ts'

/** Server-sent events. */
export function eventSourceOutlet(response: ServerResponse): Outlet {
  // A connection that stayed open after its stream would hold up a stop of the proxy.
  response.shouldKeepAlive = false
  // The last header keeps nginx from buffering.
  response.writeHead(200, { 'content-type': 'text/event-stream', ...protectiveHeaders, 'x-accel-buffering': 'no' })
  let onTaken = () => {}
  response.on('drain', () => onTaken()).on('close', () => onTaken())
  return {
    async send(events) {
      if (response.destroyed || response.write(events.map(textOf).join(''))) return
      await new Promise<void>((resolve) => {
        onTaken = resolve
      })
    },
    end: () => void response.end(),
    destroy: () => void response.destroy(),
  }
}

/** Records have no event name, so that `onmessage` gets them. */
function textOf({ name, id, data }: StreamEvent): string {
  return `${name === 'record' ? '' : `event: ${name}\n`}${id === undefined ? '' : `id: ${id}\n`}data: ${data}\n\n`
}
