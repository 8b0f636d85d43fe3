// The parts of grpc-js that a command needs. The whole library takes as long to load as Node takes to start.

export { Status as status } from '@grpc/grpc-js/build/src/constants.js';
export { Metadata } from '@grpc/grpc-js/build/src/metadata.js';
