import type { ControllerContext } from '@ottla/controller'
import type { NodeContext } from '../../server/context.ts'

/**
 * Builds the request context for the controller. `timeoutMs` counts from now. Without it, the request has no deadline.
 */
export function controllerContext(context: NodeContext, timeoutMs?: number): ControllerContext {
  const { apiVersion, principal, clientHost, clientId, broker, connection } = context
  return {
    apiVersion,
    principal,
    clientHost,
    clientId,
    asksOn: connection.isForwarding === true,
    ...(timeoutMs === undefined ? {} : { deadlineMs: broker.clock.monotonicMs() + timeoutMs }),
  }
}

/** Like `controllerContext`, for APIs whose timeout Kafka ignores: a timeout of 0 or less does not fail the request. */
export function lenientControllerContext(context: NodeContext, timeoutMs: number): ControllerContext {
  return controllerContext(context, timeoutMs > 0 ? timeoutMs : undefined)
}
