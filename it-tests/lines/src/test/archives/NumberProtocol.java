package example;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.protocol.ProtocolHandler;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;

/** Publishes each four bytes that reach {@code numbersPort} in the topic "numbers", directly through the broker. */
public final class NumberProtocol implements ProtocolHandler {

    private InetSocketAddress address;
    private BrokerService broker;

    @Override
    public String protocolName() {
        return "NumberProtocol";
    }

    @Override
    public boolean accept(String protocol) {
        return protocol.equals(protocolName());
    }

    @Override
    public void initialize(ServiceConfiguration conf) {
        address = new InetSocketAddress("127.0.0.1", Integer.parseInt(conf.getProperties().getProperty("numbersPort")));
    }

    @Override
    public String getProtocolDataToAdvertise() {
        return address.toString();
    }

    @Override
    public void start(BrokerService service) {
        broker = service;
    }

    @Override
    public Map<InetSocketAddress, ChannelInitializer<SocketChannel>> newChannelInitializers() {
        return Map.of(address, new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                channel.pipeline().addLast(new FixedLengthFrameDecoder(Integer.BYTES), new Publisher());
            }
        });
    }

    private final class Publisher extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf number) {
            MessageMetadata metadata = new MessageMetadata()
                    .setProducerName(protocolName())
                    .setSequenceId(0)
                    .setUncompressedSize(Integer.BYTES)
                    .setPublishTime(System.currentTimeMillis());
            ByteBuf message = Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, number);
            broker.getOrCreateTopic("persistent://public/default/numbers")
                    .thenAccept(topic -> topic.publishMessage(message, (failure, ledger, entry) -> message.release()));
        }
    }

    @Override
    public void close() {}
}
