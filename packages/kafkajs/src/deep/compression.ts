import { CompressionCodecs as Codecs, CompressionTypes as Types } from '@ottla/client/kafkajs'

export { Codecs, Types }

/** The default export of `kafkajs/src/protocol/message/compression`. */
const compression: { Codecs: typeof Codecs; Types: typeof Types } = { Codecs, Types }
export default compression
