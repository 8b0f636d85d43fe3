// The intervals and limits of links and tunnels, and what a higher value costs.

/** With a higher value, a relay that has frozen is left later. It makes up most of the traffic of an idle edge. */
export const heartbeatSeconds = 4;
/** The same from a member that dials out, which is all the more late to be missed. */
export const edgeHeartbeatSeconds = 20;
/** How late a heartbeat may be before the connection is given up. Enough for two retransmissions at 300 ms. */
export const heartbeatSlackMs = 3_000;
/**
 * A link can be resumed for this long after its connection was reset or silent: the other side may need 7 s to notice.
 * Until then, its members count as alive.
 */
export const resumeAfterLossMs = 10_000;
/** The same after its connection was closed, which more often means that the other side has ended. */
export const resumeAfterCloseMs = 5_000;

/** Bytes that a tunnel may have under way in each direction: 850 KB/s at 300 ms. A relay may have to hold them. */
export const tunnelWindowBytes = 256 * 1024;
/** Most data in one frame. With a higher value, the other tunnels of the link wait longer. */
export const maxDataBytes = 16 * 1024;
/** Enough for all statements of a pool with thousands of sites. */
export const maxFrameBytes = 16 * 1024 * 1024;
/** Received frames are acknowledged with the next heartbeat, or after this many bytes. */
export const acknowledgeAfterBytes = 128 * 1024;
/** A link ends if the other side lets more than this wait. */
export const maxBacklogBytes = 128 * 1024 * 1024;
/** Two relays with 150 edges each need 45,000 between them. */
export const maxTunnelsPerLink = 65_536;
export const maxRoutesPerLink = 4_096;
/** Most relays between two members. */
export const maxRelays = 6;
