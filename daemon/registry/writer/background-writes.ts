export * from '../background-writes.ts';
