import java.io.File;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.MiniDFSCluster;

/**
 * Runs a NameNode and a DataNode on loopback, and keeps the files of an earlier run.
 * Arguments: DIRECTORY RPC_PORT HTTP_PORT DATANODE_HTTP_PORT
 */
public class HdfsCluster {
  public static void main(String[] args) throws Exception {
    var directory = new File(args[0]);
    var settings = new HdfsConfiguration();
    settings.set("dfs.permissions.enabled", "false");
    settings.set("dfs.namenode.safemode.extension", "0");
    settings.set("dfs.datanode.address", "127.0.0.1:0");
    settings.set("dfs.datanode.ipc.address", "127.0.0.1:0");
    settings.set("dfs.datanode.http.address", "127.0.0.1:" + args[3]);
    var builder = new MiniDFSCluster.Builder(settings, directory);
    builder.format(!directory.exists()).checkDataNodeAddrConfig(true);
    builder.nameNodePort(Integer.parseInt(args[1])).nameNodeHttpPort(Integer.parseInt(args[2]));
    builder.build().waitActive();
    System.out.println("HDFS is ready");
    Thread.currentThread().join();
  }
}
