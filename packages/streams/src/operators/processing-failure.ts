import { StreamsError } from '../errors.ts'

/** An error that ends the task, because the exception handler chose to fail or must not be asked. */
export class ProcessingFailure extends StreamsError {}
