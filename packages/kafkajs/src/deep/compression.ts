import { CompressionCodecs as Codecs, CompressionTypes as Types } from '@ottla/client/kafkajs'

export { Codecs, Types }

const compression: { Codecs: typeof Codecs; Types: typeof Types } = { Codecs, Types }
export default compression
