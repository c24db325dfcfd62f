import { setTimeout as delay } from 'node:timers/promises'
import { errorCodes } from '@ottla/protocol'

/** A request that was rejected, by the broker with an error code or by the client itself. */
export class ClientError extends Error {
  readonly code: number | null

  constructor(code: number | null, message: string) {
    super(message)
    this.code = code
  }
}

const ATTEMPTS = 150
const COORDINATOR_MOVES: readonly number[] = [
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
]

/** Retries during a coordinator move, which librdkafka and the KafkaJS admin client leave to the application. */
export async function whileCoordinatorMoves<T>(ask: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await ask()
    } catch (error) {
      const isTransient = error instanceof ClientError && COORDINATOR_MOVES.includes(error.code ?? 0)
      if (!isTransient || attempt === ATTEMPTS) throw error
      await delay(200)
    }
  }
}
